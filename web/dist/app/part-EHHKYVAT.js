import{a as o}from"./part-L3YLZ2J2.js";import"./part-V2W4T72U.js";export{o as toggleMark};
