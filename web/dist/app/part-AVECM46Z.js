import{a as o}from"./part-S56NUVPR.js";import"./part-7BHDPV25.js";export{o as EmojiPopover};
