import{a as o}from"./part-POUIRVDK.js";import"./part-WVQP6GT5.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as EmojiPopover};
