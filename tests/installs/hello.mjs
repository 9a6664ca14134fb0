import assert from "node:assert/strict";
import { Folkmoot } from "@folkmoot/client";
import { FolkmootProvider, useClient } from "@folkmoot/react";
import { Conversation } from "@folkmoot/react/web";
import { createElement } from "react";
import { renderToString } from "react-dom/server";

const { LOCAL_HTTP, TOKEN, GROUP, TEXT } = process.env;
const client = Folkmoot.connect({ urls: [`ws://${LOCAL_HTTP}/v1/ws`], token: TOKEN });
await client.ready;
const group = await client.joinGroup(GROUP, "bob");
await new Promise((resolve) => {
  group.on("entries", (entries) => entries.some(({ text }) => text === TEXT) && resolve());
  group.send(TEXT);
});

const Page = () => String(useClient() === client);
assert.equal(renderToString(createElement(FolkmootProvider, { client }, createElement(Page))), "true");
const conversation = createElement(Conversation, { group: GROUP });
assert.match(renderToString(createElement(FolkmootProvider, {}, conversation)), /^<div/);
client.close();
