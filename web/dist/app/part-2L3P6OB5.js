import{a as o}from"./part-LGX62FEE.js";import"./part-G2DOYTGT.js";export{o as EmojiPopover};
