import{a as o}from"./part-P5JGXKTZ.js";import"./part-N5VCCGCS.js";import"./part-G5F4RMEQ.js";import"./part-A7AG635J.js";export{o as EmojiPopover};
