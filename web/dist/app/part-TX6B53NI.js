import{a as o}from"./part-VMBDABFP.js";import"./part-JHJ32FNO.js";import"./part-JDYPSYYN.js";import"./part-KQSEPV6M.js";export{o as EmojiPopover};
