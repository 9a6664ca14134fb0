import{a as o}from"./part-DBZKZW3M.js";import"./part-VNB3VFZ6.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as EmojiPopover};
