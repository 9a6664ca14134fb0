import{a as o}from"./part-NRZCFLIG.js";import"./part-IS74MAH7.js";export{o as EmojiPopover};
