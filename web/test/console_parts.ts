// Parts of the console, with what a test needs to render them without a browser.
export { createElement } from "react";
export { renderToStaticMarkup } from "react-dom/server.edge";
export { Loaded, Tag } from "../src/console/parts/page.tsx";
