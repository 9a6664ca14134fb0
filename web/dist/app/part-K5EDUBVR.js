import{a as o}from"./part-2WYYDGZE.js";import"./part-5RB7SNJA.js";export{o as EmojiPopover};
