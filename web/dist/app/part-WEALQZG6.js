import{a as o}from"./part-6JXMDGJY.js";import"./part-IH73QBQY.js";export{o as toggleMark};
