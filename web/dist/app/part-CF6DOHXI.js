import{a as o}from"./part-WAWN3TQB.js";import"./part-QACPOZ5P.js";export{o as EmojiPopover};
