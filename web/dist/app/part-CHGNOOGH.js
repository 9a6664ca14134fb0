import{a as o}from"./part-47MMB4VR.js";import"./part-NIJ4JYYS.js";import"./part-NAAUTCQP.js";import"./part-G2YDX7XM.js";import"./part-4DIDMZ3C.js";import"./part-AMMNDGXC.js";export{o as Forward};
