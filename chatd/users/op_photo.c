/* chatd/users/op_photo.c -- me.photo uploads a profile photo, and GET /v1/photo/ serves it. */
#include "chatd/db/photo.h"
#include "chatd/rpc/rpc.h"

static int op_me_photo(struct rpc *rpc)
{
    struct slice image, path;
    uint64_t version;
    if (!photo_decode(rpc->task, arg_text(rpc->args, "data"), &image))
        return rpc_bad_field(rpc, "data", "must be " PHOTO_FORMATS ", in base64");
    int err = photo_store(rpc->task, rpc->user_stream, image, &path, &version);
    if (err != 0) return err;
    if (path.len > 0) out_key_string(rpc->reply, "photo", path);
    out_key_uint(rpc->reply, "ver", version);
    return 0;
}

static int route_photo(struct rpc *rpc)
{
    struct slice image;
    int err = photo_read(rpc->task, slice_str(request_path(rpc->request)), &image);
    if (err != 0 && err != ERR_NOT_FOUND) return err;
    struct request *request = rpc_take_request(rpc);
    if (err == ERR_NOT_FOUND) {
        request_reply(request, 404, "text/plain", slice_str("no such photo\n"));
        return 0;
    }
    /* Allow only private caching, because a shared cache would keep serving a removed photo. */
    request_cache(request, "private, max-age=2592000, immutable");
    request_reply(request, 200, photo_format(image)->type, image);
    return 0;
}

const struct op_row PHOTO_OPS[] = {
    {.name = "me.photo",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_photo,
     .does = "Replaces the user's [profile photo](PROTOCOL.md#profile-photos), or removes it if "
             "`data` is absent or empty.",
     .fields = FIELDS(
         OPTIONAL("data", STRING, PHOTO_FORMATS ", in base64", .max = PHOTO_BASE64_BYTES_MAX)),
     .answers = FIELDS(MAYBE("photo", "string", "the URL path of the new photo"),
                       ALWAYS("ver", "int", "the version of the profile")),
     .example = "{\"data\":\"UklGRhoAAABXRUJQVlA4TA0AAAAvAAAAEAcQERGIiP4HAA==\"}",
     .answer = "{\"photo\":\"/v1/photo/5feceb66ffc86f38d952786c6d696c79LSoDp2pm_q4pr8rrfMDOhg3Som"
               "ETPb_MO_7FJ-4AuqM\",\"ver\":5}"},
    {0},
};

const struct op_row PHOTO_ROUTES[] = {
    {.name = PHOTO_ROUTE, .guards = GUARD_PUBLIC, .run = route_photo, .flags = OP_GET},
    {0},
};
