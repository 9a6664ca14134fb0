import{a as o}from"./part-AKNEA7K3.js";import"./part-YWQ3QAEV.js";import"./part-YFTMT4YQ.js";export{o as testCalls};
