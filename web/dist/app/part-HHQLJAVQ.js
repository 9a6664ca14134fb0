import{a as o}from"./part-WVUEUR4A.js";import"./part-TTTYYLBB.js";import"./part-BPNOQW3B.js";import"./part-A3FFJOY2.js";export{o as EmojiPopover};
