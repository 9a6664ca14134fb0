import{a as o}from"./part-XLOON2C4.js";import"./part-725U53MR.js";import"./part-IGGX6A6P.js";import"./part-E2JJF6VB.js";export{o as EmojiPopover};
