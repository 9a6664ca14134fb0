import{a as o}from"./part-B52UXD5W.js";import"./part-VF55WJLV.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as EmojiPopover};
