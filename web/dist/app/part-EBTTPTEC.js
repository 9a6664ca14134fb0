import{a as o}from"./part-NTDQR6SS.js";import"./part-PJWWQQZI.js";export{o as EmojiPopover};
