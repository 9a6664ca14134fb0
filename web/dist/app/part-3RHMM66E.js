import{a as o}from"./part-XS2333SK.js";import"./part-HCW7LGSX.js";export{o as EmojiPopover};
