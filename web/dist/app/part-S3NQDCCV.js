import{a as o,b as r,c as m}from"./part-HXMROXQ7.js";import"./part-PVFGOOTN.js";export{o as parse,m as plain,r as starsToBold};
