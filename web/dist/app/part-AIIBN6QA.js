import{a as o}from"./part-NDB6F6RO.js";import"./part-Y5QLIIGS.js";import"./part-EGH2KJSW.js";import"./part-VINVW2JF.js";export{o as EmojiPopover};
