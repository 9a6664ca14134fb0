import{a as o}from"./part-PIJYWV3G.js";import"./part-JDCGW3RG.js";export{o as EmojiPopover};
