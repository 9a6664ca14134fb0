import{a as o}from"./part-S2QEYUVO.js";import"./part-5WYNJ7ZV.js";import"./part-N63UTYOR.js";import"./part-76MQGRL2.js";export{o as EmojiPopover};
