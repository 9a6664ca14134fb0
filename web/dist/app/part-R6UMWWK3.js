import{a as o}from"./part-A3OHOAEX.js";import"./part-EDGVA2XE.js";import"./part-4RCMGIDR.js";import"./part-A6WWG3JF.js";export{o as EmojiPopover};
