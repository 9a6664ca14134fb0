import{a as o}from"./part-3TBNUR5Q.js";import"./part-VQK7MVYA.js";import"./part-VQXOMQQE.js";export{o as testCalls};
