import{a as o}from"./part-KFDF4HEI.js";import"./part-BZT4UAVQ.js";export{o as EmojiPopover};
