import{a as o}from"./part-6VCCMU4J.js";import"./part-V3TBHPUS.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as EmojiPopover};
