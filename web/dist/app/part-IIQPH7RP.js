import{a as o}from"./part-RELUY3D2.js";import"./part-B52IB6VL.js";export{o as EmojiPopover};
