import{a as o}from"./part-PXY5XJHW.js";import"./part-4DNFWMXR.js";import"./part-2HOUFA2A.js";import"./part-Z4ZM4JZT.js";export{o as EmojiPopover};
