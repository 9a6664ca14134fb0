import{a as o}from"./part-GZB2PBKU.js";import"./part-U2VPRJIP.js";export{o as EmojiPopover};
