import{a as o}from"./part-2DOHMBNX.js";import"./part-V2W4T72U.js";export{o as EmojiPopover};
