import{a as o}from"./part-ATK4VL6R.js";import"./part-IH73QBQY.js";export{o as EmojiPopover};
