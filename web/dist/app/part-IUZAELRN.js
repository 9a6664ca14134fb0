import{a as o}from"./part-ZOFOLGIW.js";import"./part-D6BLPRSI.js";import"./part-VPXVZM43.js";import"./part-FOYU76BA.js";export{o as EmojiPopover};
