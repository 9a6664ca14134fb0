import{a as o}from"./part-D6TFYPSC.js";import"./part-QP4TOWIM.js";import"./part-I2PM2DAV.js";import"./part-ONPXYH34.js";export{o as EmojiPopover};
