/* attach.js -- loads prepare.js, which the first view does not need. */

export const loadPreparation = () => import('./prepare.js');

/** @param {File} chosen */
export const attach = async (chosen) => (await loadPreparation()).prepare(chosen);
