import{a as o}from"./part-J3NHFFWH.js";import"./part-VYY3D5XM.js";export{o as EmojiPopover};
