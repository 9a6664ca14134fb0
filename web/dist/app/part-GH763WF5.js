import{c as o,d as r,e as m,f as p}from"./part-TOOT3O2G.js";import"./part-2DC3HAU6.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
