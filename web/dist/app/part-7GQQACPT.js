import{a as o}from"./part-UHL7AD36.js";import"./part-BVUOPOXW.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as EmojiPopover};
