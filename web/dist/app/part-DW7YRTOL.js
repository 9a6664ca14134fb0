import{a as o}from"./part-F6KJF4WO.js";import"./part-C6ICEGOF.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as EmojiPopover};
