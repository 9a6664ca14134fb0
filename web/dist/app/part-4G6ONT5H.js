import{a as o}from"./part-X3PEDRVO.js";import"./part-CZX7MIT4.js";import"./part-5CZI2D45.js";import"./part-EQMRGJ64.js";export{o as EmojiPopover};
