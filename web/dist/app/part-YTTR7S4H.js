import{c as o,d as r,e as m,f as p}from"./part-TRGXIPI3.js";import"./part-VYY3D5XM.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
