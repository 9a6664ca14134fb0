import{a as o}from"./part-OWBZGIUW.js";import"./part-7B2VB42W.js";export{o as EmojiPopover};
