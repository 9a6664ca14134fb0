import{a as o}from"./part-RQAU6GT3.js";import"./part-ZIDLFAE6.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as EmojiPopover};
