import{a as o}from"./part-LU75CR7W.js";import"./part-4SOLH3L3.js";export{o as EmojiPopover};
