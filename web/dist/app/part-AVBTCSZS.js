import{a as o}from"./part-VK3QZMMN.js";import"./part-4SOLH3L3.js";export{o as toggleMark};
