/* screens.js -- the pages, panels and dialogs that the first view does not need. lazy_view.js loads them. */

export { ActivityView } from '../activity/activity_view.js';
export { dateDialog } from '../chat/jump_to_date.js';
export { DetailsView } from '../details/details.js';
export { PersonView } from '../details/person.js';
export { turnOnFromMenu } from '../encryption/chat_switch.js';
export { LaterView } from '../later/later_view.js';
export { SearchView } from '../search/search_view.js';
export { newChatDialog } from '../sidebar/new_chat.js';
export { ThreadsView } from '../threads/threads_view.js';
export { Directory } from '../users/directory.js';
