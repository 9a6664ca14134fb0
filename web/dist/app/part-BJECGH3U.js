import{a as o}from"./part-TSGPY6TK.js";import"./part-IPKPXCSJ.js";import"./part-YGQFHEMM.js";import"./part-77PAWBG3.js";export{o as EmojiPopover};
