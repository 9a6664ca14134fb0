import{a as o}from"./part-WHYRAAL4.js";import"./part-JVBSH3KR.js";import"./part-K2AJVNSB.js";import"./part-QSNJ2RGC.js";export{o as EmojiPopover};
