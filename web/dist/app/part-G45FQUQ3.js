import{a as o}from"./part-GOXFUPC4.js";import"./part-DQOA2CR5.js";import"./part-HPZX3JLT.js";import"./part-VBG6P66A.js";export{o as EmojiPopover};
