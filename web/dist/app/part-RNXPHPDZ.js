import{a as o}from"./part-2OA3DCNY.js";import"./part-Y5XWJ2LO.js";export{o as EmojiPopover};
