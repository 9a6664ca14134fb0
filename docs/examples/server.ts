// The server of an application, with types from the API's own description. In a folder with this file:
//
//     folkmoot start
//     export CHAT_KEY=$(folkmoot key create --name shop --scope users,groups,read,post)
//     npm init --yes && npm pkg set type=module && npm install openapi-fetch openapi-typescript
//     npx openapi-typescript http://127.0.0.1:7080/v1/openapi.json --output api.d.ts
//     node server.ts
import createClient from "openapi-fetch";
import type { components, paths } from "./api.d.ts";

const { CHAT_KEY = "", CHAT_URL = "http://127.0.0.1:7080" } = process.env;
const api = createClient<paths>({ baseUrl: CHAT_URL, headers: { Authorization: `Bearer ${CHAT_KEY}` } });

const user = await api.POST("/v1/users", { body: { sub: "ann", name: "Ann" } });
if (user.error !== undefined) throw new Error(user.error.error.message);
const { data: group } = await api.POST("/v1/groups", { body: { name: "Orders", owner: user.data.id } });
if (group === undefined) throw new Error("no group");
const params = { path: { group: group.id } };
await api.POST("/v1/groups/{group}/messages", { params, body: { text: "Order 1 is on its way" } });
const { data: page } = await api.GET("/v1/groups/{group}/messages", { params });
const entries: readonly components["schemas"]["Entry"][] = page?.entries ?? [];
for (const { kind, name, text } of entries) console.log(kind, name, text);
