import{a as o}from"./part-VX3JNBZR.js";import"./part-ZTAI55UO.js";export{o as EmojiPopover};
