import{a as o}from"./part-ZU7XHGCY.js";import"./part-BFRG5Z4T.js";export{o as EmojiPopover};
