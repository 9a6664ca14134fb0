import{c as o,d as r,e as m,f as p}from"./part-CVWKQY6N.js";import"./part-3JGV3J2G.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
