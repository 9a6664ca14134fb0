import{a as o}from"./part-JGH2GZWU.js";import"./part-6YIWYBP7.js";export{o as EmojiPopover};
