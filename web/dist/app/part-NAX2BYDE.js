import{a as o}from"./part-GHAGVEXQ.js";import"./part-6KOGE4OJ.js";import"./part-IH73QBQY.js";export{o as notebookOf};
