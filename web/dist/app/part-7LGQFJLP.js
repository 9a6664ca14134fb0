import{c as o,d as r,e as m,f as p}from"./part-YDF7S67Z.js";import"./part-7BHDPV25.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
